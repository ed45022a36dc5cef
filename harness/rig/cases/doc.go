// Package cases holds the tests that the matrix and the judge share.
package cases
