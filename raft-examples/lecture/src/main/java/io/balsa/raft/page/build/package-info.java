/** Builds the page from its parts. */
package io.balsa.raft.page.build;
