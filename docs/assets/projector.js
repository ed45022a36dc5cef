// Shows the slides of projector.html and runs their clock. It is not a module, because a browser
// loads no module from a file.

/**
 * @typedef {object} Slide
 * @property {string} [use] stands for the shared slides of this name
 * @property {string} [say] what the class should know or do
 * @property {string[]} [type] commands; "or: " marks the download's spelling of the one before
 * @property {string} [predict] a chapter and the number of its question
 * @property {string} [rules] some of the election game's rules, such as "1 to 3"
 * @property {number} [round] a round of that game
 * @property {string} [result] what happened in the experiment before, or the question's answer
 * @property {string[]} [output] an excerpt from a page's transcript, with "…" for what may differ
 * @property {string} [from] that page and its heading; by default, the phase's in workshop.md
 * @property {Record<string, string>} [words] words and their meanings
 * @property {string} [picture] a file in assets, without .svg
 * @property {string} [tour] a tour or a puzzle in the playground
 * @property {boolean} [drawing] shows the three torn files
 * @property {boolean} [matrix] shows a corner of the matrix
 *
 * @typedef {object} Phase
 * @property {string} title
 * @property {number} minutes
 * @property {string} [exercise] what the minutes are spent on
 * @property {Slide[]} slides
 *
 * @typedef {object} Plan
 * @property {string} name
 * @property {number} [start] in minutes after midnight
 * @property {Phase[]} phases
 *
 * @typedef {object} Place how far the class is in a plan
 * @property {number} phase
 * @property {number} slide
 * @property {number[]} left the milliseconds that each phase has left
 * @property {number} since when the clock was started, so it runs on through a reload; 0 if paused
 *
 * @typedef {{plan: number, places: (Place | null)[]}} State
 */

const minute = 60000;
const storageKey = "zeyrho-projector";
const inClone = location.protocol === "file:" && location.pathname.endsWith("/docs/projector.html");
const plans = readPlans();
const state = savedState() ?? { plan: 0, places: [] };

/** @param {string} selector */
function $(selector) {
  return /** @type {HTMLElement} */ (document.querySelector(selector));
}

/** @returns {Plan[]} */
function readPlans() {
  /** @type {{plans: Plan[], shared: Record<string, Slide[]>}} */
  const data = JSON.parse($("#data").innerHTML);
  for (const phase of data.plans.flatMap((p) => p.phases)) {
    phase.slides = phase.slides.flatMap((slide) => (slide.use ? data.shared[slide.use] : slide));
  }
  return data.plans;
}

/** @returns {State | undefined} */
function savedState() {
  /** @type {(p: Place, plan: Plan) => boolean} */
  const fits = (p, { phases }) =>
    p.left.length === phases.length && p.slide in phases[p.phase].slides;
  try {
    /** @type {State} */
    const saved = JSON.parse(localStorage.getItem(storageKey) ?? "");
    if (plans[saved.plan] && saved.places.every((p, i) => !p || fits(p, plans[i]))) return saved;
  } catch {
    // Nothing that fits these plans is saved, or this browser keeps nothing.
  }
}

/** @returns {Plan} */
function plan() {
  return plans[state.plan];
}

/** @returns {Place} */
function place() {
  return state.places[state.plan] ?? restart();
}

/** @returns {Place} */
function restart() {
  const start = {
    phase: 0,
    slide: 0,
    left: plan().phases.map((p) => p.minutes * minute),
    since: 0,
  };
  state.places[state.plan] = start;
  return start;
}

/** @returns {number} */
function timeLeft() {
  const { left, phase, since } = place();
  return Math.max(0, left[phase] - (since ? Date.now() - since : 0));
}

/** @param {number} ms */
function setClock(ms, running = place().since > 0) {
  const here = place();
  here.left[here.phase] = ms;
  here.since = running ? Date.now() : 0;
}

/**
 * move goes to the neighbouring slide. A phase keeps its time while another is shown.
 * @param {1 | -1} by
 */
function move(by) {
  const here = place();
  const { phases } = plan();
  if (phases[here.phase].slides[here.slide + by]) {
    here.slide += by;
    return;
  }
  const phase = phases[here.phase + by];
  if (!phase) return;
  setClock(timeLeft());
  here.phase += by;
  here.slide = by > 0 ? 0 : phase.slides.length - 1;
}

/** @param {() => void} change */
function act(change) {
  change();
  try {
    localStorage.setItem(storageKey, JSON.stringify(state));
  } catch {
    // Only a reload will notice.
  }
  draw();
}

/**
 * put leaves an unchanged text alone, so that a screen reader does not repeat it.
 * @param {string} selector
 * @param {string} text
 */
function put(selector, text) {
  if ($(selector).textContent !== text) $(selector).textContent = text;
}

/**
 * fill gives a part of the slide its content, and hides a part that has none.
 * @param {string} selector
 * @param {...(Node | string | undefined)} content
 */
function fill(selector, ...content) {
  $(selector).replaceChildren(...content.filter((node) => node !== undefined));
  $(selector).hidden = !$(selector).hasChildNodes();
}

/**
 * @param {string} tag
 * @param {string} textContent
 */
function element(tag, textContent, className = "") {
  return Object.assign(document.createElement(tag), { textContent, className });
}

/**
 * quote returns what was copied from a page, if anything has that name.
 * @param {"question" | "picture"} kind
 * @param {string | undefined} name
 */
function quote(kind, name) {
  const template = $(`template[data-${kind}="${name}"]`);
  return template instanceof HTMLTemplateElement ? template.content.cloneNode(true) : undefined;
}

/**
 * commandLine puts the terminal's prompt or the store's before a command.
 * @param {string} command
 */
function commandLine(command) {
  if (command.startsWith("or: ")) return element("span", command, "alternative");
  return element(
    "span",
    `${/^(make|go|kill -9|\.\/zeyrho) /.test(command) ? "$" : ">"} ${command}`,
  );
}

/** @param {string} line */
function outputLine(line) {
  return element("span", line, /^[$>] /.test(line) ? "" : "reply");
}

/** @param {Slide} slide */
function label(slide) {
  if (slide.result) return slide.output ? "What happened" : "The answer";
  if (slide.rules) return `Rules ${slide.rules}`;
  return slide.predict?.replace(/^(\d+)\S* (\d+)$/, "Predict: chapter $1, question $2");
}

/** @param {Slide} slide */
function questionName(slide) {
  if (slide.round) return `round ${slide.round}`;
  if (slide.rules) return `rules ${slide.rules}`;
  return slide.predict;
}

/** @type {Slide | undefined} */
let shown;

/** @param {Slide} slide */
function drawSlide(slide) {
  if (slide === shown) return; // or a screen reader would repeat it
  shown = slide;
  const { words = {}, type = [], output = [] } = slide;
  fill("#source", label(slide));
  fill("#say", slide.say ?? slide.result);
  fill("#question", quote("question", questionName(slide)));
  fill("#words", ...Object.keys(words).flatMap((w) => [element("dt", w), element("dd", words[w])]));
  fill("#terminal", ...type.map(commandLine), ...output.map(outputLine));
  fill("#picture", quote("picture", slide.picture ?? slide.predict)); // a question may have its own
  $("#drawing").hidden = !slide.drawing;
  $("#matrix").hidden = !slide.matrix;

  const link = $("#link");
  const playground = inClone ? link.dataset.inClone : "play.html";
  link.setAttribute("href", `${playground}#tour=${slide.tour ?? ""}`);
  link.hidden = !slide.tour;
}

/** @param {boolean} show */
function showPlans(show) {
  $("#plans").hidden = !show;
  $("#choose").setAttribute("aria-expanded", String(show));
}

/** @param {number} n */
function two(n) {
  return String(n).padStart(2, "0");
}

function draw() {
  const { phases, start } = plan();
  const { phase, slide, since } = place();
  const { title, slides } = phases[phase];
  const next = phases[phase + 1];
  const at = phases.slice(0, phase).reduce((sum, p) => sum + p.minutes, start ?? 0);
  const planned = start ? `${two(Math.floor(at / 60))}:${two(at % 60)}` : `minute ${at}`;
  const first = phase === 0 && slide === 0;
  for (const [i, button] of [...$("#plans").children].entries()) {
    button.setAttribute("aria-pressed", String(i === state.plan));
  }
  showPlans(first && !since);
  put("h1", title);
  put("#slide", slides.length > 1 ? `slide ${slide + 1} of ${slides.length}` : "");
  put("#where", `${phase + 1} of ${phases.length} · planned for ${planned}`);
  put("#then", next ? `Next: ${next.title} (${next.minutes} min)` : "This is the last phase.");
  drawSlide(slides[slide]);
  $("#back").toggleAttribute("disabled", first);
  $("#next").toggleAttribute("disabled", !next && slide === slides.length - 1);
  tick();
}

function tick() {
  const { phase, since } = place();
  const planned = plan().phases[phase].minutes * minute;
  const left = timeLeft();
  const seconds = Math.ceil(left / 1000);
  const paused = since || left === planned ? "" : "Paused";
  document.documentElement.dataset.clock = !seconds ? "over" : since ? "running" : "paused";
  put("#clock", `${Math.floor(seconds / 60)}:${two(seconds % 60)}`);
  put("#status", seconds ? paused : "Time is up. Finish your thought.");
  put("#start span", since ? "Pause" : "Start");
  $("#bar").style.setProperty("--left", `${(100 * left) / planned}%`);
}

// A presenter's remote control sends PageUp and PageDown.
const controls = [
  { button: "#start", keys: [" "], change: () => setClock(timeLeft(), !place().since) },
  { button: "#more", keys: ["+", "="], change: () => setClock(timeLeft() + minute) },
  { button: "#restart", keys: ["Home"], change: restart },
  { button: "#back", keys: ["ArrowLeft", "PageUp"], change: () => move(-1) },
  { button: "#next", keys: ["ArrowRight", "PageDown"], change: () => move(1) },
];

for (const { button, change } of controls) $(button).onclick = () => act(change);
for (const [i, { name }] of plans.entries()) {
  const button = element("button", name);
  button.onclick = () => act(() => Object.assign(state, { plan: i }));
  $("#plans").append(button);
}
$("#choose").onclick = () => showPlans($("#plans").hasAttribute("hidden"));

// After a click with the mouse, Space should work the clock rather than press that button again.
addEventListener("click", (event) => {
  if (event.detail && document.activeElement instanceof HTMLElement) document.activeElement.blur();
});
addEventListener("keydown", (event) => {
  const control = controls.find(({ keys }) => keys.includes(event.key));
  if (!control || event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.key === " " && event.target instanceof HTMLButtonElement) return;
  event.preventDefault();
  if (!event.repeat) act(control.change);
});
draw();
setInterval(tick, 200);
