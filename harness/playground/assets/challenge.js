
// There are three puzzles. The first two can be won. The third must not be.
// Their addresses say “challenge”, because links to them are in use.
const staleRead = b => b.text.includes("had already been acknowledged");
const puzzles = [
  {
    anchor: "challenge-1", kind: "two-disks", goal: "lose a write in step 05", wins: b => !staleRead(b),
    start: "A node must miss the write. Click on n3 and cut all its links. Then write x, and promote n3.",
    hint: "Promote a node that has missed an acknowledged write. If none has, start again, and cut n3's links before you write.",
    won: "You have lost an acknowledged write: nothing stops an operator from promoting a node that lacks it.",
  },
  {
    anchor: "challenge-2", kind: "snapshots", goal: "read the past in step 06", wins: staleRead,
    start: "Replace the leader without its knowing: cut all links of n1, promote n2 and write x. At which node will you read?",
    hint: "Get an answer that is older than an acknowledged write. Who might not know that it has been replaced?",
    won: "That is a stale read, from a split brain: the old leader answered without asking a quorum.",
  },
  {
    anchor: "challenge", kind: "elections", goal: "lose a write in step 07", wins: () => true,
    start: "Write something first. Then click on nodes and links: kill, pause, cut, wipe, promote. This puzzle should be impossible.",
    hint: "Puzzles 1 and 2 can be won, and this one should be impossible. Can you turn it red?",
    won: "You have found a bug in our store. Please open an issue in Zeyrho's repository, with the link to your attempt.",
  },
].map((c, i) => ({ ...c, number: i + 1, title: `Puzzle ${i + 1} of 3: ${c.goal}` }));

const inPuzzle = () => puzzles.includes(guide);

function startPuzzle(anchor) {
  guide = puzzles.find(c => c.anchor === anchor);
  open({ kinds: [guide.kind], nodes: 3, seed: 7, script: [] });
}

// Wiping every copy of a write is no win.
const wipedAll = () => editions[0].state.broken[0]?.text.includes("No disk") && run.script.some(a => a.do.startsWith("wipe"));
const hasWon = () => inPuzzle() && !wipedAll() && editions[0].state.broken.some(guide.wins);

// nextPuzzle returns the puzzle after one that has just been won, if there is any.
const nextPuzzle = () => hasWon() && puzzles.find(c => c.number === guide.number + 1);

function puzzleCard() {
  const { broken, requests } = editions[0].state, deeds = run.script.slice(0, done).filter(a => !/^(write|read) /.test(a.do)).length;
  const say = wipedAll() ? "Wiping every copy works against any store. Now try again, and leave the write on one disk."
    : hasWon() ? `**You won.** ${guide.won}`
    : broken.length ? `That breaks a promise, but the goal is to ${guide.goal}.`
    : !requests.some(r => r.kind === "ok" && !r.read) ? guide.start
    : `${deeds} ${deeds === 1 ? "act" : "acts"} of sabotage so far, and the store holds. ${guide.hint}`;
  const button = c => `<button data-puzzle="${c.anchor}" title="${c.title}">${c === guide ? "Start again" : `Puzzle ${c.number}`}</button>`;
  const link = "Link to my attempt";
  if (nextPuzzle()) return { title: guide.title, say, go: "Next puzzle", more: `<button data-share>${link}</button>${button(guide)}` };
  return { title: guide.title, say, go: link, more: puzzles.map(button).join("") };
}
