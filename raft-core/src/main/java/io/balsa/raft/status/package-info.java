/** The status, the events and the metrics that a node reports. All values are immutable. */
@NullMarked
package io.balsa.raft.status;

import org.jspecify.annotations.NullMarked;
