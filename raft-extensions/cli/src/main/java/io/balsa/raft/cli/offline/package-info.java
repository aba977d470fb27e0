/** Work on the files of stopped nodes and of backups. */
package io.balsa.raft.cli.offline;
