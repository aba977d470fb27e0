/**
 * The application that {@code two-builds.sh} runs on two builds of the library. The script compiles
 * this package alone against the released build, so it can use only the JDK and the stable API of
 * that release.
 */
package io.balsa.raft.tests.builds;
