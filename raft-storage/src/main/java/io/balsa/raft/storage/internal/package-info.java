/** The storages of nodes and hosts, on the bundled log or a custom one, and their inspection. */
@NullMarked
package io.balsa.raft.storage.internal;

import org.jspecify.annotations.NullMarked;
