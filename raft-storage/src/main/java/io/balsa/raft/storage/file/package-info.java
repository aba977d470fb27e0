/** Durable operations on files and directories. */
package io.balsa.raft.storage.file;
