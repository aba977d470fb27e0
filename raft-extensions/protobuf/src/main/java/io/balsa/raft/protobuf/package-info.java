/**
 * {@link io.balsa.raft.protobuf.ProtobufCodec} lets a state machine use Protocol Buffers messages
 * instead of bytes.
 */
@NullMarked
package io.balsa.raft.protobuf;

import org.jspecify.annotations.NullMarked;
