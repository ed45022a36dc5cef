// usage: node ruff.cjs [--write] FOLDER...
// Lints the Python files of each folder and checks their format; --write formats them.
// Ruff's makers publish it on npm only as a library, so this is its command line.
const fs = require("node:fs");
const path = require("node:path");
const { parseArgs } = require("node:util");
const ruff = require("../../../.build/linters/node_modules/@astral-sh/ruff-wasm-nodejs");

const { values, positionals } = parseArgs({
  options: { write: { type: "boolean" } },
  allowPositionals: true,
});

function workspaceFor(names) {
  // The earlier stages import server.py, but have no copy of it.
  const modules = ["server", ...names.map((name) => path.basename(name, ".py"))];
  const settings = {
    "target-version": "py311",
    "line-length": 100,
    lint: {
      select: ["E", "W", "F", "I", "B", "UP", "C4", "RET", "SIM", "ANN", "RUF"],
      ignore: ["ANN401"], // JSON is Any until it has been checked
      isort: { "known-first-party": modules },
    },
  };
  return new ruff.Workspace(settings, ruff.PositionEncoding.Utf32);
}

function report(finding) {
  console.log(finding);
  process.exitCode = 1;
}

function lint(workspace, file) {
  if (values.write) {
    fs.writeFileSync(file, workspace.format(fs.readFileSync(file, "utf8")));
  }
  const source = fs.readFileSync(file, "utf8");
  for (const { start_location: at, code, message } of workspace.check(source)) {
    report(`${file}:${at.row}:${at.column}: ${code} ${message}`);
  }
  if (workspace.format(source) !== source) {
    report(`${file}: not formatted`);
  }
}

for (const folder of positionals) {
  const names = fs.readdirSync(folder).filter((name) => name.endsWith(".py"));
  if (names.length === 0) {
    report(`${folder}: no Python files`);
  }
  const workspace = workspaceFor(names);
  for (const name of names) {
    lint(workspace, path.join(folder, name));
  }
}
