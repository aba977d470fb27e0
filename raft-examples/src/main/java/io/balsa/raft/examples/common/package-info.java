/** The command line and the HTTP server that the example services share. */
package io.balsa.raft.examples.common;
