// Package cases answers: which tests are put to our steps and to a reader's store alike?
package cases
