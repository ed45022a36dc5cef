
// There are three puzzles. The first two can be won. The third must not be.
// Their addresses say “challenge”, because links to them are in use.
const staleRead = b => b.text.includes("had already been acknowledged");
const puzzles = [
  {
    anchor: "challenge-1", kind: "two-disks", goal: "lose a write in step 05", wins: b => !staleRead(b),
    task: "Get the store to acknowledge a write, and then make it lose that write. Click on nodes and links to break them.",
    hints: ["A node must miss the write, and then lead.", "Click on n3 and cut all its links. Then write x, and promote n3."],
    won: "You have lost an acknowledged write: nothing stops an operator from promoting a node that lacks it.",
  },
  {
    anchor: "challenge-2", kind: "snapshots", goal: "read the past in step 06", wins: staleRead,
    task: "Get an answer to a read that is older than an acknowledged write. You can choose the node that the client asks.",
    hints: ["Who might not know that it has been replaced?", "Cut all links of n1, promote n2 and write x. At which node will you read?"],
    won: "That is a stale read, from a split brain: the old leader answered without asking a quorum.",
  },
  {
    anchor: "challenge", kind: "elections", goal: "lose a write in step 07", wins: () => true,
    task: "Write something, and then try to lose it: kill, pause, cut, wipe, promote. This puzzle should be impossible.",
    hints: ["Try what won puzzle 1, and read why the nodes refuse."],
    won: "You have found a bug in our store. Please open an issue in Zeyrho's repository, with the link to your attempt.",
  },
].map((c, i) => ({ ...c, hintsTaken: 0, number: i + 1, title: `Puzzle ${i + 1} of 3: ${c.goal}` }));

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

// nextHint shows one more hint. After the last, the card shows the task again.
function nextHint() {
  guide.hintsTaken = (guide.hintsTaken + 1) % (guide.hints.length + 1);
  drawGuide();
}

function puzzleCard() {
  const { broken, requests } = editions[0].state, deeds = run.script.slice(0, done).filter(a => !/^(write|read) /.test(a.do)).length;
  const { task, hints, hintsTaken } = guide, hint = hintsTaken ? `**Hint:** ${hints[hintsTaken - 1]}` : "";
  const say = wipedAll() ? `Wiping every copy works against any store. Now try again, and leave the write on one disk. ${hint}`
    : hasWon() ? `**You won.** ${guide.won}`
    : broken.length ? `That breaks a promise, but the goal is to ${guide.goal}. ${hint}`
    : !requests.some(r => r.kind === "ok" && !r.read) ? hint || task
    : `${deeds} ${deeds === 1 ? "act" : "acts"} of sabotage so far, and the store holds. ${hint || `The goal is to ${guide.goal}.`}`;
  const button = c => `<button data-puzzle="${c.anchor}" title="${c.title}">${c === guide ? "Start again" : `Puzzle ${c.number}`}</button>`;
  const link = "Link to my attempt";
  if (nextPuzzle()) return { title: guide.title, say, go: "Next puzzle", more: `<button data-share>${link}</button>${button(guide)}` };
  const offer = !hintsTaken ? "Show a hint" : hintsTaken < hints.length ? "Another hint" : "Hide the hint";
  return { title: guide.title, say, go: hasWon() ? link : offer, more: puzzles.map(button).join("") };
}
