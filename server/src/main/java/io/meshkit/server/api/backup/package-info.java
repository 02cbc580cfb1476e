/**
 * Serves SaveBackup, which streams a backup file from the stored bytes. It reads in pages, each from a snapshot of its
 * own, so a slow client keeps no snapshot open and cannot delay a purge.
 */
@NullMarked
package io.meshkit.server.api.backup;

import org.jspecify.annotations.NullMarked;
