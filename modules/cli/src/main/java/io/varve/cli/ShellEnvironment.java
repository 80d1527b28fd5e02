package io.varve.cli;

import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;

/**
 * The streams and the environment that a shell gives to a command.
 *
 * @param in standard input
 * @param out results, and nothing else; must throw when the pipe behind it is closed
 * @param err messages and progress
 * @param showsProgress whether {@code err} is a terminal
 * @param environment the environment variables
 */
record ShellEnvironment(
    InputStream in,
    OutputStream out,
    PrintStream err,
    boolean showsProgress,
    Map<String, String> environment) {}
