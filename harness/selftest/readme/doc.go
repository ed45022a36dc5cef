// Package readme holds the tests that type what a reader types, in a fresh clone of the last commit: the
// README's commands, and then each chapter's. They build the harness and the download, and the
// chapters need the course's own ports, so the tests run only with a flag:
//
//	go test -count 1 -timeout 30m ./harness/selftest/readme -type
//
// One of them, the job route, follows the links called Next, to the last page and through its
// electives. It also types each lab (see harness/site/README.md) and the section
// "Run it" of the electives' steps. Then it does all that again, on the data that the first round has
// left. To type a single page twice, add -run Twice/./docs-07 or -run Twice/./steps-05.
//
// That job also types the workshops' experiments, twice: -run EachWorkshop. It takes the blocks
// marked Experiment in docs/workshop*.md, and compares every line of their answers.
//
// In a chapter, every line of an sh block is typed, and every line of another block that begins with
// a prompt: "$ ", "> ", or "1> " for terminal 1. Where the block shows an answer, the first line must
// match, apart from its numbers. (harness/site/cmd/listings compares whole outputs.) A server takes up its
// terminal, so the block's next line goes to the next terminal. Nothing may fail, and nothing may
// still run when the chapter ends.
//
// A comment says what the prose asks for, as actions with semicolons between them:
//
//	<!-- Reader: terminal 2; types get seats; sees "39" -->
//
//	terminal 2           go to that terminal; a name that sees has filled in will do
//	types COMMAND        type a command that the page has in backticks
//	ctrl-C               press that key; also ctrl-D and ctrl-Z
//	resumes              type fg
//	sees REGEXP          the last block or command has printed this; a group (?P<N>…) fills in N from here on.
//	                     N may be a number that the page shows, if the reader's own can differ
//	again                type this terminal's last block or command again
//	again until REGEXP   the same, unless and until it prints this
//	counts to 5          let that many seconds pass
//	slowly               type the next block with a second between its lines
//	must fail            the next block or command ends in an error
//	only reads           the next block repeats an earlier one, and is not typed
//	as in a lab          follow the whole chapter by the rules for labs, which compare every line that it shows;
//	                     it comes before the first block
//	needs a clone        in the download, skip everything up to "needs no clone"
package readme
