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
// and a bracket is part of a word. So its worker gets only the words.
{
  const queryType = 2; // the theme's number for a message with a query
  const word = /[\p{L}\p{N}]+(?:[._/'][\p{L}\p{N}]+)*/gu;
  window.Worker = class extends Worker {
    /**
     * @override
     * @param {any} message
     */
    postMessage(message) {
      const isQuery = message.type === queryType;
      const data = isQuery ? (message.data.match(word) ?? []).join(" ") : message.data;
      super.postMessage({ ...message, data });
    }
  };

  // The theme searches when a key comes up, and pasting with a mouse or a finger presses none.
  const box = document.querySelector(".md-search__input");
  box?.addEventListener("input", () => box.dispatchEvent(new KeyboardEvent("keyup")));
}
