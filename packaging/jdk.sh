# shellcheck shell=sh
# Finds the Java that builds and runs Varve. The launcher and the scripts of the build source this file.
# Nothing in this file downloads; packaging/jdk of the sources does that, for the build alone.

required_java=25

# The directory of the JDK that the build fetches. The last part is the name of the package at conda-forge.
fetched_jdk=${XDG_CACHE_HOME:-${HOME:-}/.cache}/varve-jdk/openjdk-25.0.2-h1602c4f_26

# is_required_java DIRECTORY PROGRAM: succeeds if the directory has a Java of the required version with that program.
# Reading the `release` file is much faster than starting a JVM.
is_required_java() {
  [ -n "$1" ] && [ -x "$1/bin/$2" ] && [ -r "$1/release" ] || return 1
  while read -r line || [ -n "$line" ]; do
    case $line in JAVA_VERSION=\""$required_java"[!0-9]*) return 0 ;; esac
  done <"$1/release"
  return 1
}

# Prints a sentence that says how to install the JDK on this system.
how_to_install_java() {
  if command -v brew >/dev/null; then
    set -- "brew install openjdk@$required_java"
  elif command -v dnf >/dev/null; then
    set -- "sudo dnf install java-$required_java-openjdk-devel"
  elif command -v winget >/dev/null; then
    set -- "winget install EclipseAdoptium.Temurin.$required_java.JDK"
  elif apt-cache show "openjdk-$required_java-jdk-headless" >/dev/null 2>&1; then
    set -- "sudo apt-get install openjdk-$required_java-jdk-headless"
  else
    set -- "conda install --channel conda-forge openjdk=$required_java"
  fi
  echo "Install a JDK $required_java with '$1' or from https://adoptium.net, or set JAVA_HOME to an installed one."
}

# find_java PROGRAM: prints the home of the first Java that has the program: `javac` for a JDK, `java` if a JRE is enough.
find_java() (
  on_path=$(command -v java) && on_path=$(readlink -f "$on_path" 2>/dev/null) || on_path=
  for directory in "${JAVA_HOME:-}" "${on_path%/bin/java}" \
    /usr/lib/jvm/* /usr/lib64/jvm/* /usr/java/* /usr/local/*jdk* /opt/java /opt/java/* /opt/*jdk* /opt/*"$required_java"* \
    /Library/Java/JavaVirtualMachines/*/Contents/Home "${HOME:-}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home /usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home \
    "${SDKMAN_DIR:-${HOME:-}/.sdkman}"/candidates/java/* "${HOME:-}"/.jdks/* "$fetched_jdk"; do
    if is_required_java "$directory" "$1"; then
      printf '%s\n' "$directory"
      exit 0
    fi
  done
  # The shim of a version manager is outside of its Java, so only the JVM knows the directory.
  directory=$(java -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p') &&
    is_required_java "$directory" "$1" && printf '%s\n' "$directory"
)

# require_java PROGRAM: behaves like find_java, but explains a failure, and then returns the status 2.
require_java() {
  find_java "$1" && return
  echo "Varve needs Java $required_java, and found no $1 of that version. $(how_to_install_java)" >&2
  return 2
}
