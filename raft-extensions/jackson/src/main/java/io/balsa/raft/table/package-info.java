/**
 * {@link io.balsa.raft.table.TableStateMachine} keeps the state of an application in tables, so
 * that the application writes only its commands.
 */
@NullMarked
package io.balsa.raft.table;

import org.jspecify.annotations.NullMarked;
