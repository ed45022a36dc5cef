
// A tour whose address has &play goes from card to card by itself, until it ends or the reader
// does anything at all.
let autoplay = false;
let nextCard = 0; // the timer that ends the wait at a card

// readingTime is how many milliseconds a caption stays before the nodes move: 250 for each word.
const readingTime = caption => Math.max(2500, 250 * caption.split(" ").length);

// startAutoplay plays the tour, as soon as it is on the screen.
function startAutoplay() {
  if (!guide || lessMotion()) return;
  autoplay = guide.playsByItself = true;
  const watch = new IntersectionObserver(seen => {
    if (!seen.some(s => s.isIntersecting)) return;
    watch.disconnect();
    waitAtCard();
  });
  watch.observe($("#editions"));
  draw();
}

// narrated words a line of the narrative. In a tour that began by itself, the reader has killed nobody.
const narrated = line => guide?.playsByItself ? line.replace(/^You /, "We ") : line;

// waitAtCard leaves time to read, and then goes on. At the last card, autoplay ends.
function waitAtCard() {
  clearTimeout(nextCard);
  if (!autoplay) return;
  if (now >= guide.cards.at(-1)) stopAutoplay();
  else nextCard = setTimeout(() => play(true), readingTime(tourCard().say));
}

// stopAutoplay stops the clock and leaves the tour to the reader. It reports whether autoplay was on.
function stopAutoplay() {
  if (!autoplay) return false;
  autoplay = false;
  clearTimeout(nextCard);
  play(false);
  return true;
}
