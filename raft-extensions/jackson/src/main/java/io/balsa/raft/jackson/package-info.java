/** {@link io.balsa.raft.jackson.JsonCodec} lets a state machine use records instead of bytes. */
@NullMarked
package io.balsa.raft.jackson;

import org.jspecify.annotations.NullMarked;
