// This file must run before the theme's script, which has no settings for any of it.

// The search's index is large, so it is downloaded only when the reader goes into the search box.
{
  /** @param {unknown} address */
  const isIndex = (address) => String(address).endsWith("search/search_index.json");
  const box = document.querySelector(".md-search__input");
  const wanted = new Promise((resolve) => {
    if (box === document.activeElement) resolve(box);
    box?.addEventListener("focus", resolve, { once: true });
  });

  // Older releases of the theme ask with fetch.
  const fetchNow = window.fetch;
  window.fetch = async (address, options) => {
    if (isIndex(address)) await wanted;
    return fetchNow(address, options);
  };

  // Newer ones use XMLHttpRequest.
  window.XMLHttpRequest = class extends XMLHttpRequest {
    /**
     * @override
     * @param {string} method
     * @param {string | URL} address
     */
    open(method, address) {
      if (isIndex(address)) this.send = () => wanted.then(() => super.send());
      super.open(method, address);
    }
  };
}

// Readers paste error messages and ask questions. To the theme's search, a colon, a quote or a dash is an operator,
// and a bracket is part of a word. So its worker gets only the words. It can't search for a phrase either, so each
// message that Troubleshooting quotes has a tag, such as command_not_found: see harness/site/rank.go.
{
  const setupType = 0; // the theme's numbers for the messages to its worker
  const queryType = 2;
  /** @type {string[]} */
  let messageTags = [];

  /** @param {string} query */
  const rewrite = (query) => {
    const words = query.match(/[\p{L}\p{N}]+(?:[._/'][\p{L}\p{N}]+)*/gu) ?? [];
    const asTag = `_${query.toLowerCase().replace(/[^a-z]+/g, "_")}_`;
    const quoted = messageTags.filter((tag) => asTag.includes(`_${tag}_`));
    return [...quoted.map((tag) => `${tag}^100`), ...words].join(" "); // ^ outweighs other pages' tags
  };

  window.Worker = class extends Worker {
    /**
     * @override
     * @param {any} message
     */
    postMessage({ type, data }) {
      if (type === setupType) {
        const tags = data.docs.flatMap((/** @type {{tags?: string[]}} */ doc) => doc.tags ?? []);
        messageTags = [...new Set(tags)].filter((tag) => tag.includes("_"));
      }
      super.postMessage({ type, data: type === queryType ? rewrite(data) : data });
    }
  };

  // The theme searches when a key comes up, and pasting with a mouse or a finger presses none.
  const box = document.querySelector(".md-search__input");
  box?.addEventListener("input", () => box.dispatchEvent(new KeyboardEvent("keyup")));
}
