// Package screenshots checks that the screenshots still show what the programs say, and retakes them.
//
// Its tests run the playground and the judge for real. Each picture's words are in testdata, and a
// test fails when a program no longer says them. The tests need Chromium and FULL=1.
//
// With -retake, which is what make pictures does, they write the pictures to docs/assets instead,
// and their words to testdata.
package screenshots
