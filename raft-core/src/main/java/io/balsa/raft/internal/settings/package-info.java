/** The validated settings of a node. */
package io.balsa.raft.internal.settings;
