# shellcheck shell=bash
# Fits the JVM of a server to one number: VARVE_MEMORY, or the memory of the container or the machine if that is less.
# Both bin/varve of the archive and that of the image read this file. The server sizes its caches and limits itself.
# See docs/internals/service.md.

# Sets `memory_mib`, to 0 if it is not known. The argument is a Java, which knows the limit of a container or a unit.
find_memory() {
  local probe=(-XX:MaxRAMPercentage=50 -XX:MinRAMPercentage=50 -XX:+UseSerialGC -Xms2m -XX:+PrintCommandLineFlags -version)
  memory_mib=0
  if [[ $(env -i "$1" "${probe[@]}" 2>&1) =~ MaxHeapSize=([0-9]+) ]]; then
    memory_mib=$((BASH_REMATCH[1] * 2 >> 20))
  fi
  [[ -n ${VARVE_MEMORY:-} ]] || return 0
  if [[ ! $VARVE_MEMORY =~ ^([1-9][0-9]{0,6})([MmGg])[Ii]?[Bb]?$ ]]; then
    echo "VARVE_MEMORY is $VARVE_MEMORY. It must be a size such as 256M or 2G." >&2
    exit 2
  fi
  local wanted_mib=${BASH_REMATCH[1]}
  [[ ${BASH_REMATCH[2]} == [Mm] ]] || wanted_mib=$((wanted_mib << 10))
  if ((wanted_mib < 256)); then
    echo "VARVE_MEMORY is $VARVE_MEMORY, but a server needs 256M. Raise it." >&2
    exit 2
  fi
  ((memory_mib > 0 && memory_mib < wanted_mib)) || memory_mib=$wanted_mib
}

# Sets `heap_mib` and `memory_options`. The argument has the user's options, which replace those of their kind.
fit_memory() {
  memory_options=()
  # glibc would keep what RocksDB and the compiler have freed, in eight arenas for each processor.
  if [[ $OSTYPE == linux-gnu* ]]; then
    memory_options+=(-XX:TrimNativeHeapInterval=5000)
    export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
  fi
  heap_mib=$((memory_mib < 512 ? memory_mib / 3 : memory_mib * 2 / 5))
  ((memory_mib > 0)) || return 0
  [[ $1 =~ -Xm[sx]|HeapSize|RAM ]] || memory_options+=("-Xmx${heap_mib}m" "-Xms$((memory_mib < 768 ? 48 : 160))m")
  if ((memory_mib < 512)); then
    # The optimizing compiler takes 50 MB at times. Pages of the AOT cache that are not relocated can be read again.
    [[ $1 =~ Tiered ]] || memory_options+=(-XX:TieredStopAtLevel=1)
    memory_options+=(-XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0)
    # glibc then gives a large block back as soon as it is freed.
    export MALLOC_MMAP_THRESHOLD_=${MALLOC_MMAP_THRESHOLD_:-131072}
  fi
  [[ ! $1 =~ Use[A-Za-z0-9]+GC ]] || return 0
  if ((memory_mib < 768)); then
    # G1 needs memory itself, and a full collection of a small heap is short. With 768 MiB, it took up to 320 ms.
    memory_options+=(-XX:+UseSerialGC -XX:NewRatio=4)
  else
    # G1 scales its goal for the time of collections by the heap's share of its maximum. So a large maximum needs a
    # lax goal, or the heap grows to a gigabyte for a few megabytes of data.
    local ratio=$((24576 / memory_mib))
    memory_options+=(-XX:+UseG1GC)
    [[ $1 =~ GCTimeRatio ]] || memory_options+=("-XX:GCTimeRatio=$((ratio < 1 ? 1 : ratio > 6 ? 6 : ratio))")
    # What survives one collection is mostly unflushed data, which would be copied many times before its flush.
    [[ $1 =~ Tenuring ]] || memory_options+=(-XX:MaxTenuringThreshold=1)
    [[ ! $1 =~ XX:[+-]?G1|InitiatingHeap ]] || return 0
    # The heap shrinks until half of it is live. G1 would then mark it without a pause, from 45 % or less.
    memory_options+=(-XX:-G1UseAdaptiveIHOP -XX:InitiatingHeapOccupancyPercent=65)
    # Where collections take too long, G1 would double the heap. Now it adds one small region at a time.
    memory_options+=(-XX:+UnlockExperimentalVMOptions -XX:G1ExpandByPercentOfAvailable=0)
    ((heap_mib <= 4096)) || memory_options+=(-XX:G1HeapRegionSize=2m)
  fi
}
