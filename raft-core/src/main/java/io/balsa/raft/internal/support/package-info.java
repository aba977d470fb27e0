/** Small tools for logging, futures, deadlines and budgets, which know nothing about Raft. */
@NullMarked
package io.balsa.raft.internal.support;

import org.jspecify.annotations.NullMarked;
