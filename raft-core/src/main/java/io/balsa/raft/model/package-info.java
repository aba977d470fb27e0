/**
 * Values shared by the algorithm and the API: node ids, members and configurations. This package
 * depends on no other package of the library.
 *
 * <p>Section and chapter numbers refer to Diego Ongaro's dissertation, "Consensus: Bridging Theory
 * and Practice" (2014).
 */
@NullMarked
package io.balsa.raft.model;

import org.jspecify.annotations.NullMarked;
