/// Rows of users, user groups and their credentials.
@NullMarked
package io.skerry.metadata.model.account;

import org.jspecify.annotations.NullMarked;
