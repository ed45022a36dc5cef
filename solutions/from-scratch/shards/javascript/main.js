// A key-value store on Raft: stage 08 with shards, in JavaScript with async and await.
// To run it by hand: PORT=7070 DIR=. node main.js
// This file only checks the version, in a syntax that Node.js 10 can read. The rest is in start.js.

if (Number(process.versions.node.split(".")[0]) < 26) {
  console.error(`This store needs Node.js 26 or later, not ${process.versions.node}.`);
  process.exit(1);
}
void import("./start.js"); // an import statement would be loaded, and fail, before the check
