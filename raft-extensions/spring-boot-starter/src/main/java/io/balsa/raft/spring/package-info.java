/**
 * Runs a Balsa node in a Spring Boot service. The properties that begin with {@code balsa} describe
 * the node; see {@link io.balsa.raft.spring.BalsaProperties}.
 */
@NullMarked
package io.balsa.raft.spring;

import org.jspecify.annotations.NullMarked;
