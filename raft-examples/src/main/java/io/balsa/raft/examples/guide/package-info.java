/** The code that the guides quote. */
package io.balsa.raft.examples.guide;
