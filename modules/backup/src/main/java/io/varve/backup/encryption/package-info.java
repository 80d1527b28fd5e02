/** Encrypts the objects of continuous backups, and archives, with the streaming AEAD of Tink. */
@NullMarked
package io.varve.backup.encryption;

import org.jspecify.annotations.NullMarked;
