/// The `skerry device` commands, and what they share with those for tokens and S3 keys.
@NullMarked
package io.skerry.cli.admin.credential;

import org.jspecify.annotations.NullMarked;
