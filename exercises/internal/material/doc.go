// Package material tests the material that is handed to learners.
//
// It has only tests. They check the list of exercises, the workshops with their slides and sheets,
// the cluster on three laptops, the starters in each language, the programs that use a step
// as a library, and the instructions for adding a command.
package material
