/**
 * The records behind the interfaces of the API that later releases extend. The position of a
 * component is its number on the wire, so new components come last.
 */
@NullMarked
package io.balsa.raft.internal.value;

import org.jspecify.annotations.NullMarked;
