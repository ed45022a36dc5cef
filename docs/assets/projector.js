// Shows the slides of projector.html and runs their clock. It is not a module, because a browser
// loads no module from a file.

/**
 * @typedef {object} Slide
 * @property {string} [say] what the class should know or do
 * @property {string[]} [type] commands, each after its prompt: "$ ", "> ", or "2$ " in terminal 2;
 *   "or: " marks the download's spelling of the one before
 * @property {string} [note] small print, such as a warning that a command takes a while
 * @property {string} [predict] a question for a show of hands
 * @property {string} [puzzle] the anchor of a puzzle in puzzles.md
 * @property {string} [rules] some of the election game's rules, such as "1 to 3"
 * @property {number} [round] a round of that game
 * @property {string} [result] what happened in the experiment before, or the question's answer
 * @property {string[]} [output] an excerpt from the transcript in the plan's notes, with "…" for what may differ
 * @property {Record<string, string>} [words] words and their meanings
 * @property {string} [picture] a file in assets, without .svg
 *
 * @typedef {object} Story in the units of its SVG
 * @property {number} width
 * @property {number[]} ends where each frame ends, from the top
 * @property {string} legend
 *
 * @typedef {object} Phase
 * @property {string} title
 * @property {number} minutes
 * @property {Slide[]} slides
 *
 * @typedef {object} Plan
 * @property {string} name
 * @property {Phase[]} phases
 *
 * @typedef {object} Place how far the class is in a plan
 * @property {number} phase
 * @property {number} slide
 * @property {number} [frame] of a story, counting from 0; the last one shown
 * @property {number[]} left the milliseconds that each phase has left
 * @property {number} since when the clock was started, so it runs on through a reload; 0 if paused
 *
 * @typedef {{plan: number, places: (Place | null)[]}} State
 */

const minute = 60000;
const storageKey = "zeyrho-projector";
const inClone = location.protocol === "file:" && location.pathname.endsWith("/docs/projector.html");
const columnWidth = 28; // the characters that fit into half a slide
const longCommand = 48; // and into a whole one, beside the turns, before the type must shrink
const menu = /** @type {HTMLDialogElement} */ ($("#menu"));
/** @type {Plan[]} */
const plans = JSON.parse($("#data").innerHTML).plans;
const state = savedState() ?? { plan: 0, places: [] };

/**
 * @param {string} selector
 * @param {ParentNode} within
 */
function $(selector, within = document) {
  return /** @type {HTMLElement} */ (within.querySelector(selector));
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
 * goTo shows another slide of the plan. A phase keeps its time while another is shown.
 * @param {number} phase
 */
function goTo(phase, slide = 0, frame = 0) {
  setClock(timeLeft());
  Object.assign(place(), { phase, slide, frame });
}

/**
 * neighbour returns the position that is one press of a key away, if the plan has one.
 * @param {1 | -1} by
 */
function neighbour(by) {
  const all = plan().phases.flatMap(({ slides }, phase) =>
    slides.flatMap((s, slide) =>
      Array.from({ length: frameCount(s) }, (_, frame) => ({ phase, slide, frame })),
    ),
  );
  const { phase, slide, frame = 0 } = place();
  const upToHere = all.filter((p) => (p.phase - phase || p.slide - slide || p.frame - frame) <= 0);
  return all[upToHere.length - 1 + by];
}

/** @param {1 | -1} by */
function move(by) {
  const to = neighbour(by);
  if (to) goTo(to.phase, to.slide, to.frame);
}

/** @param {string} title */
function slug(title) {
  return title.toLowerCase().match(/\w+/g)?.join("-");
}

function phaseSlugs() {
  return plan().phases.map(({ title }) => slug(title));
}

/** address returns the fragment for the slide that is shown, such as #raft/no-operator/3. */
function address() {
  return `#${slug(plan().name)}/${phaseSlugs()[place().phase]}/${place().slide + 1}`;
}

/** followAddress goes as far as the fragment makes sense: to a plan, a phase or a slide. */
function followAddress() {
  if (location.hash === address()) return; // a reload keeps its frame
  const [planSlug, phaseSlug, number] = location.hash.slice(1).split("/");
  const named = plans.findIndex(({ name }) => slug(name) === planSlug);
  if (named < 0) return;
  state.plan = named;
  const phase = phaseSlugs().indexOf(phaseSlug);
  const slide = Number(number) - 1;
  if (phase < 0) goTo(0);
  else goTo(phase, slide in plan().phases[phase].slides ? slide : 0);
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
  history.replaceState(null, "", address());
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
 * fill gives a part of a slide its content, and removes a part that has none.
 * @param {HTMLElement} part
 * @param {...(Node | string | undefined)} content
 */
function fill(part, ...content) {
  part.replaceChildren(...content.filter((node) => node !== undefined));
  if (!part.hasChildNodes()) part.remove();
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
 * pictureName allows for a puzzle, which has a picture of its own.
 * @param {Slide} slide
 */
function pictureName(slide) {
  return slide.picture ?? questionName(slide);
}

/**
 * story returns what is known about a picture that has several frames, one below the other.
 * @param {Slide} slide
 * @returns {Story | undefined}
 */
function story(slide) {
  const json = $(`template[data-picture="${pictureName(slide)}"]`)?.dataset.story;
  return json ? JSON.parse(json) : undefined;
}

/** @param {Slide} slide */
function frameCount(slide) {
  return story(slide)?.ends.length ?? 1;
}

/**
 * keepFlagsWhole stops a line from breaking after a flag's hyphen, where a class would type a space.
 * @param {string} command
 */
function keepFlagsWhole(command) {
  return command.split(/( )/).map((word) => (word.startsWith("-") ? element("code", word) : word));
}

/**
 * terminalLines marks each command and each reply with its terminal's number. The style sheet
 * draws the prompts, so that they are not copied with a command.
 * @param {string[]} lines
 */
function terminalLines(lines) {
  let terminal = "";
  return lines.map((text) => {
    const line = element("span", text, text.startsWith("or: ") ? "alternative" : "reply");
    const [, number, prompt, command] = text.match(/^(\d?)([$>]) (.*)/) ?? [];
    if (command) {
      terminal = number;
      line.className = "command";
      line.dataset.prompt = `${number}${prompt} `;
      line.replaceChildren(...keepFlagsWhole(command));
      if (command.startsWith("ctrl-")) line.replaceChildren(element("i", `press ${command}`));
    }
    if (terminal) line.dataset.terminal = terminal;
    return line;
  });
}

/**
 * takesTurns reports whether a slide has the class type into more than one terminal.
 * @param {Slide} slide
 */
function takesTurns({ type = [] }) {
  return new Set(type.map((line) => line.match(/^\d/)?.[0]).filter(Boolean)).size > 1;
}

/**
 * numberTurns labels each line at which the keyboard changes hands.
 * @param {HTMLElement[]} lines
 */
function numberTurns(lines) {
  const firsts = lines.filter(
    (line, i) => line.dataset.terminal !== lines[i - 1]?.dataset.terminal,
  );
  for (const [i, line] of firsts.entries()) line.dataset.turn = `turn ${i + 1}`;
}

/**
 * pageOf returns the page that a link leads to, which is in another place in a clone.
 * @param {HTMLElement} link
 */
function pageOf(link) {
  return (inClone ? link.dataset.inClone : link.getAttribute("href")) ?? "";
}

/** @param {Slide} slide */
function label(slide) {
  if (slide.result) return slide.output ? "What happened" : "The answer";
  if (takesTurns(slide)) return "Take turns: wait until the line above yours has its answer";
  if (slide.rules) return `Rules ${slide.rules}`;
  return slide.predict && "Predict";
}

/** @param {Slide} slide */
function questionName(slide) {
  if (slide.round) return `round ${slide.round}`;
  if (slide.rules) return `rules ${slide.rules}`;
  return slide.puzzle && `puzzle ${slide.puzzle}`;
}

/** @param {Slide} slide */
function render(slide) {
  const parts = /** @type {HTMLTemplateElement} */ ($("#parts"));
  const view = $(".slide", document.importNode(parts.content, true));
  /** @param {string} name */
  const part = (name) => $(`.${name}`, view);
  const { words = {}, type = [], output = [], puzzle } = slide;

  if (puzzle) part("link").setAttribute("href", `${pageOf(part("link"))}#${puzzle}`);
  else part("link").remove();

  const lines = [...type, ...output];
  const fitsColumns = lines.every((line) => line.length <= columnWidth);
  part("terminal").classList.toggle("columns", fitsColumns && !slide.picture);
  const isLong = type.some((line) => line.length > longCommand);
  part("terminal").classList.toggle("long", isLong);
  const shown = terminalLines(lines);
  if (takesTurns(slide)) numberTurns(shown);
  fill(part("terminal"), ...shown);
  fill(part("source"), label(slide));
  fill(part("say"), slide.say ?? slide.result);
  fill(part("question"), slide.predict ?? quote("question", questionName(slide)));
  fill(
    part("words"),
    ...Object.keys(words).flatMap((w) => [element("dt", w), element("dd", words[w])]),
  );
  fill(part("note"), slide.note);
  fill(part("picture"), quote("picture", pictureName(slide)));
  return view;
}

/** @type {Slide | undefined} */
let shownSlide;

/**
 * drawFrame crops a story's picture to one frame, which the style sheet enlarges.
 * @param {Story} story
 * @param {number} frame
 */
function drawFrame({ width, ends, legend }, frame) {
  const top = (ends[frame - 1] ?? 0) + 1; // the rules between the frames stay out of sight
  const image = $("main .picture img");
  image.style.marginTop = `${(-100 * top) / width}%`; // of the width, as for every margin
  const crop = element("div", "", "frame");
  crop.style.setProperty("--ratio", String(width / (ends[frame] - top - 1)));
  crop.append(image);
  $("main .picture").replaceChildren(crop, element("figcaption", legend));
}

/**
 * @param {Slide} slide
 * @param {number} frame
 */
function drawSlide(slide, frame) {
  if (slide !== shownSlide) $("main").replaceChildren(render(slide)); // a screen reader reads it once
  shownSlide = slide;

  const frames = story(slide);
  if (frames) drawFrame(frames, frame);
  $("main").classList.toggle("unfinished", frame + 1 < frameCount(slide) && !!slide.result);
}

/** @param {number} n */
function two(n) {
  return String(n).padStart(2, "0");
}

/** @param {number} phase */
function plannedFor(phase) {
  const before = plan().phases.slice(0, phase);
  return `minute ${before.reduce((sum, p) => sum + p.minutes, 0)}`;
}

/**
 * @param {Phase} phase
 * @param {number} index
 */
function menuEntry({ title }, index) {
  const button = element("button", title);
  button.append(element("small", plannedFor(index)));
  button.onclick = () => {
    menu.close();
    act(() => goTo(index));
  };
  return button;
}

/** @param {Phase} phase */
function printedPages({ title, minutes, slides }) {
  return slides.map((slide, i) => {
    const heading = element("h2", title);
    heading.append(
      element("small", `${plan().name} · ${minutes} min · slide ${i + 1} of ${slides.length}`),
    );
    const page = element("section", "");
    page.append(heading, render(slide));
    $("source", page)?.removeAttribute("media"); // so that it has loaded before anybody prints
    return page;
  });
}

/** @type {Plan | undefined} */
let shownPlan;

/** drawPlan fills the menu and the printed pages, whose pictures must load before anybody prints. */
function drawPlan() {
  if (plan() === shownPlan) return;
  shownPlan = plan();
  document.title = `Zeyrho: ${plan().name}`;
  $("#phases").replaceChildren(...plan().phases.map(menuEntry));
  $("#printed").replaceChildren(...plan().phases.flatMap(printedPages));
}

/**
 * @param {string} selector
 * @param {number} current
 */
function markCurrent(selector, current) {
  for (const [i, button] of [...$(selector).children].entries()) {
    button.setAttribute("aria-current", String(i === current));
  }
}

function openMenu() {
  menu.showModal();
  $("#phases [aria-current=true]").focus();
}

function draw() {
  const { name, phases } = plan();
  const { phase, slide, frame = 0 } = place();
  const { title, slides } = phases[phase];
  const next = phases[phase + 1];
  const count = frameCount(slides[slide]);
  const ofStory = count > 1 ? `, frame ${frame + 1} of ${count}` : "";
  drawPlan();
  markCurrent("#plans", state.plan);
  markCurrent("#phases", phase);
  put("h1", title);
  put("#slide", slides.length > 1 ? `slide ${slide + 1} of ${slides.length}${ofStory}` : "");
  put("#where", `${name}, ${phase + 1} of ${phases.length} · ${plannedFor(phase)}`);
  put("#then", next ? `Next: ${next.title} (${next.minutes} min)` : "This is the last phase.");
  drawSlide(slides[slide], frame);
  $("#back").toggleAttribute("disabled", !neighbour(-1));
  $("#next").toggleAttribute("disabled", !neighbour(1));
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

// A presenter's remote control sends PageUp and PageDown, or the arrows up and down.
// KeyM is a place on the keyboard, for layouts that have no Latin M.
const controls = [
  { button: "#start", keys: [" "], change: () => setClock(timeLeft(), !place().since) },
  { button: "#more", keys: ["+", "="], change: () => setClock(timeLeft() + minute) },
  { button: "#restart", keys: ["Home"], change: restart },
  { button: "#choose", keys: ["m", "M", "KeyM"], change: openMenu },
  { button: "#back", keys: ["ArrowLeft", "ArrowUp", "PageUp"], change: () => move(-1) },
  { button: "#next", keys: ["ArrowRight", "ArrowDown", "PageDown"], change: () => move(1) },
];

for (const { button, change } of controls) $(button).onclick = () => act(change);
for (const [i, { name }] of plans.entries()) {
  const button = element("button", name);
  button.onclick = () => act(() => Object.assign(state, { plan: i }));
  $("#plans").append(button);
}
$("#print").onclick = () => print();
$("#site").setAttribute("href", pageOf($("#site")));

// After a click with the mouse, Space should work the clock rather than press that button again.
function dropFocus() {
  if (!menu.open && document.activeElement instanceof HTMLElement) document.activeElement.blur();
}
menu.addEventListener("close", dropFocus);
addEventListener("click", (event) => {
  if (event.detail) dropFocus();
});
addEventListener("keydown", (event) => {
  const control = controls.find(
    ({ keys }) => keys.includes(event.key) || keys.includes(event.code),
  );
  if (!control || menu.open || event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.key === " " && event.target instanceof HTMLButtonElement) return;
  event.preventDefault();
  if (!event.repeat) act(control.change);
});
addEventListener("hashchange", () => act(followAddress));
act(followAddress);
setInterval(tick, 200);
