/** The interface between the runtime and raft-storage. It is not an extension point. */
@NullMarked
package io.balsa.raft.internal.store;

import org.jspecify.annotations.NullMarked;
