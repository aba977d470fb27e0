/** Messages of all types, for tests of codecs and transports. */
@NullMarked
package io.balsa.raft.transport.netty.records;

import org.jspecify.annotations.NullMarked;
