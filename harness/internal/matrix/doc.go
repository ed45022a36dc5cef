// Package matrix answers: what does each of our steps promise when something goes wrong?
package matrix
