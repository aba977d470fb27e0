/** Tools of the contract tests. */
package io.balsa.raft.testkit.internal;
