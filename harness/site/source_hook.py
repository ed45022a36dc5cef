"""Builds the pages of source files quickly. They are nine tenths of the site.

mkdocs would pass each file's coloured text through Markdown's later stages and through the search's
parser, and give its page the whole menu. So this hook takes the file out of its page until the page
is finished, and leaves it only the menu's tabs. A builder that runs no hooks just takes longer.
"""

import copy
import functools
import html
import re
from collections.abc import MutableMapping
from typing import Any

# Pygments comes with the theme, which the linters do without.
import pygments  # pyright: ignore[reportMissingModuleSource]
from pygments.formatters.html import HtmlFormatter  # pyright: ignore[reportMissingModuleSource]
from pygments.lexers import find_lexer_class_by_name  # pyright: ignore[reportMissingModuleSource]

# The fence in which filePage, in source.go, shows a file.
FENCE = re.compile(r"^(?P<ticks>```+)(?P<language>\w+)\n(?P<text>.*)^(?P=ticks)$", re.M | re.S)
GAP = "<!-- the file -->"

# The tokens of Go that get a colour. Each group is named after Pygments' class for them.
GO_TOKEN = re.compile(
    r"""(?P<c1>//.*|/\*(?s:.*?)\*/)
    |(?P<s>"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`[^`]*`)
    |\b(?P<mi>\d[\w.]*)
    |\b(?P<k>break|case|chan|const|continue|default|defer|else|fallthrough|for|func|go|goto|if
        |import|interface|map|package|range|return|select|struct|switch|type|var)\b""",
    re.VERBOSE,
)


def is_source(page: Any) -> bool:
    """Reports whether a page shows a file or a folder. A README is a page like any other."""
    name: str = page.file.src_uri
    return name.startswith("source/") and not name.endswith(".md.md")


@functools.cache
def formatter(language: str) -> "HtmlFormatter[str]":
    """Returns a formatter whose HTML is that of any other listing."""
    return HtmlFormatter(cssclass=f"language-{language} highlight", wrapcode=True)


def coloured(text: str, language: str) -> str:
    """Returns a file as HTML. For all our Go, Pygments would need a third of the build's time."""
    if language != "go":
        lexer = find_lexer_class_by_name(language)(stripnl=False)
        return pygments.highlight(text, lexer, formatter(language))
    code = GO_TOKEN.sub(
        lambda token: f'<span class="{token.lastgroup}">{token[0]}</span>',
        html.escape(text, quote=False),
    )
    return f'<div class="language-go highlight"><pre><span></span><code>{code}</code></pre></div>'


def as_link(tab: Any) -> Any:
    """Returns the first page of a tab, under the tab's title."""
    first = tab
    while first.children:
        first = first.children[0]
    link = copy.copy(first)
    link.title = tab.title
    return link


def on_page_markdown(markdown: str, page: Any, **_: object) -> str:
    fence = FENCE.search(markdown) if is_source(page) else None
    if fence is None:
        return markdown
    page.meta["fence"] = fence
    return markdown[: fence.start()] + GAP + markdown[fence.end() :]


def on_page_context(context: MutableMapping[str, Any], page: Any, **_: object) -> None:
    if is_source(page):
        menu = copy.copy(context["nav"])
        menu.items = [as_link(tab) for tab in menu.items]
        context["nav"] = menu


def on_post_page(output: str, page: Any, **_: object) -> str:
    fence: re.Match[str] | None = page.meta.pop("fence", None)
    if fence is None:
        return output
    return output.replace(GAP, coloured(fence["text"], fence["language"]))
