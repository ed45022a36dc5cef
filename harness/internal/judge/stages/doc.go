// Package stages answers: which tests does the judge put to a reader's store, and how is that store started?
package stages
