// Puts the boards on a page, starts their engine, and keeps what outlasts the page: links, and what she has solved.

import { drawBoard, drawFrame } from "./drawing.js";
import { Game } from "./game.js";

/** The longest link that is read, in characters. The engine's hundred moves fit. */
const longestLink = 8000;

const engineAddress = /** @type {HTMLScriptElement} */ (document.currentScript).src.replace(
  "board.js",
  "board-engine.js",
);

/** @type {any} what board-engine.js and the program add to the page */
const host = globalThis;

/** @type {Promise<void> | undefined} */
let engineStart;

async function startEngine() {
  if (!host.zeyrhoProgram) {
    await new Promise((resolve, reject) => {
      const onerror = () => reject(new Error("board-engine.js cannot be loaded"));
      document.head.append(
        Object.assign(document.createElement("script"), {
          src: engineAddress,
          onload: resolve,
          onerror,
        }),
      );
    });
  }
  const packed = Uint8Array.from(atob(host.zeyrhoProgram), (letter) => letter.charCodeAt(0));
  const program = await new Response(
    new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip")),
  ).arrayBuffer();
  const runtime = new host.Go();
  runtime.run((await WebAssembly.instantiate(program, runtime.importObject)).instance);
}

/** @type {import("./game.js").Engine} */
const engine = (game) => JSON.parse(host.zeyrhoBoard(JSON.stringify(game)));

/** @type {Set<string>} what she has solved since the page was loaded, in case the browser stores nothing */
const solvedHere = new Set();

/** @param {string} name */
function isSolved(name) {
  try {
    return solvedHere.has(name) || localStorage.getItem(`zeyrho-puzzle-${name}`) === "solved";
  } catch {
    return false;
  }
}

/** @param {string} name */
function markSolved(name) {
  solvedHere.add(name);
  for (const link of document.querySelectorAll(`ol a[href$="#${name}"]:not(.solved)`)) {
    link.classList.add("solved");
    link.after(" ✓");
  }
  try {
    localStorage.setItem(`zeyrho-puzzle-${name}`, "solved");
  } catch {
    // Storage is switched off or full, so the mark lasts until she leaves.
  }
}

/** A board on the page. Its element holds a still picture, which shows again if the nodes do not start. */
class Board {
  /**
   * @param {HTMLElement} place
   * @param {import("./game.js").Puzzle} puzzle
   * @param {string} style
   */
  constructor(place, puzzle, style) {
    this.place = place;
    this.game = new Game(puzzle, engine, () => this.draw());
    this.frame = drawFrame();
    this.root = place.attachShadow({ mode: "open" }); // which keeps the page's style out
    const { board, fold, announcer } = this.frame;
    this.root.append(
      Object.assign(document.createElement("style"), { textContent: style }),
      board,
      fold,
      announcer,
    );
    board.inert = true;
    place.setAttribute("role", "group");
    place.setAttribute("aria-label", `Puzzle: ${puzzle.Title}`);
    if (isSolved(puzzle.Name)) markSolved(puzzle.Name);
    this.draw();
  }

  /** Starts the engine, if no other board has. It reports whether the nodes run. */
  async wake() {
    engineStart ??= startEngine();
    try {
      await engineStart;
    } catch (error) {
      this.root.replaceChildren(
        document.createElement("slot"),
        `This is only a picture, because the nodes do not start here (${error}).`,
      );
      return false;
    }
    this.frame.board.inert = false;
    return true;
  }

  draw() {
    const { game } = this;
    const { board, announcer } = this.frame;
    if (game.isSolved) markSolved(game.puzzle.Name);
    const focused = /** @type {HTMLElement | null} */ (this.root.activeElement)?.dataset.key;
    board.replaceChildren(...drawBoard(game, isSolved(game.puzzle.Name), () => this.share()));

    /** @type {(selector: string) => HTMLElement | null} */
    const find = (selector) => board.querySelector(selector);
    if (focused)
      (find(`[data-key="${focused}"]`) ?? find('[data-key="undo"]'))?.focus({
        preventScroll: true,
      });
    const narrative = /** @type {HTMLElement} */ (find(".narrative"));
    const mark = game.isReplay && find(".differs");
    narrative.scrollTop = mark
      ? mark.offsetTop - narrative.clientHeight / 3
      : narrative.scrollHeight;
    const news = board.querySelectorAll(".step:last-child > div, .status p:not(.quiet)");
    announcer.textContent = [...news].map((line) => line.textContent).join(". ");
  }

  async share() {
    const { puzzle, state } = this.game;
    const link = new URLSearchParams({ puzzle: puzzle.Name, moves: state.moves.join(",") });
    if (state.hasRule) link.set("rule", "back");
    history.replaceState(null, "", `#${link}`);
    this.game.tell("Your moves are in this page's address.", "Copy it from the address bar.");
    try {
      await navigator.clipboard.writeText(location.href);
      this.game.tell("The link is copied.", "It opens this board with your moves.");
    } catch {
      // The browser keeps the clipboard to itself, so the first notice stays.
    }
  }

  /** @param {URLSearchParams} link */
  async follow(link) {
    if (!(await this.wake())) return;
    const moves = link.get("moves") ? `${link.get("moves")}`.split(",") : [];
    const hasRule = link.has("rule") && this.game.puzzle.Rule !== "";
    this.game.borrow(moves, hasRule);
  }
}

/** @param {Board[]} boards */
function followLink(boards) {
  if (!location.hash.startsWith("#puzzle=")) return;
  const link = new URLSearchParams(location.hash.slice(1, longestLink));
  const name = link.get("puzzle") ?? "";
  const board = boards.find(({ game }) => game.puzzle.Name === name);
  const shown = board ?? boards[0];
  shown.place.scrollIntoView({ block: "center" });
  if (location.hash.length > longestLink) {
    shown.game.tell(
      "This link is too long.",
      `A link has at most ${longestLink} characters, and a game at most 100 moves.`,
    );
  } else if (!board) {
    shown.game.tell(
      "This link is damaged. Ask for it again.",
      `This page has no puzzle “${name.slice(0, 60)}”.`,
    );
  } else {
    board.follow(link);
  }
}

/**
 * @param {import("./game.js").Puzzle[]} puzzles
 * @param {string} style
 */
export function start(puzzles, style) {
  /** @type {Board[]} */
  const boards = [];
  for (const puzzle of puzzles) {
    for (const place of document.querySelectorAll(`[data-puzzle="${puzzle.Name}"]`)) {
      boards.push(new Board(/** @type {HTMLElement} */ (place), puzzle, style));
    }
  }
  const watcher = new IntersectionObserver((entries) => {
    if (!entries.some((entry) => entry.isIntersecting)) return;
    watcher.disconnect();
    for (const board of boards) board.wake();
  });
  for (const board of boards) watcher.observe(board.place);
  addEventListener("hashchange", () => followLink(boards));
  followLink(boards);
}
