"use strict";

// The playground gets this page's colours, and says how tall it is.
for (const frame of document.querySelectorAll("iframe.playground")) {
  const paint = () => frame.contentWindow.postMessage({
    scheme: document.body.dataset.mdColorScheme === "slate" ? "dark" : "light",
    ground: getComputedStyle(document.body).backgroundColor,
  }, "*");
  new MutationObserver(paint).observe(document.body, { attributeFilter: ["data-md-color-scheme"] });
  addEventListener("message", ({ source, data }) => {
    if (source !== frame.contentWindow || !data?.height) return;
    frame.style.height = `${data.height}px`;
    paint();
  });
  frame.addEventListener("load", paint);
  paint(); // whichever page is ready last gets an answer
}

// A picture that is wider than the page says so, and can be scrolled with the keyboard.
for (const picture of document.querySelectorAll('.md-typeset p > img[src$=".svg"], .md-typeset .matrix > svg')) {
  const box = picture.parentElement;
  const watch = new ResizeObserver(() => {
    if (box.classList.toggle("scrolls", box.scrollWidth > box.clientWidth + 1)) box.tabIndex = 0;
    else box.removeAttribute("tabindex");
  });
  watch.observe(picture);
  watch.observe(box);
}
