// The search's index is large, so it is downloaded only when the reader goes into the search box.
// This file must run before the theme's script, which has no setting for that.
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
