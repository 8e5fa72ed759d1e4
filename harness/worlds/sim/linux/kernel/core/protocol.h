// The records in the mailbox. `link/protocol.ts` has the same lists. A comment names a record's values; then its bytes.
#pragma once
#include <stdint.h>

typedef struct {
  uint32_t type, size;
  long values[6];
  uint8_t bytes[]; // padded to a multiple of 8
} Record;

// From the kernel to the simulator.
typedef enum {
  // These are collected, and need no answer.
  NOTICE_PRINT,         // stream; text. Stream 3 has the records of `log.c`, each of which waits for an answer.
  NOTICE_LISTEN,        // socket, IP address, port, backlog, process
  NOTICE_ACCEPTED,      // listener
  NOTICE_BIND,          // socket, IP address, port
  NOTICE_SEND,          // socket; data
  NOTICE_SEND_TO,       // socket, IP address, port, whether to report a refusal; data
  NOTICE_NETLINK,       // socket, port, protocol, the size of a list of sockets; that list and the request
  NOTICE_SET_READING,   // socket, whether there is room
  NOTICE_KEEP_ALIVE,    // socket, idle seconds or 0, seconds between probes, probes, user timeout in ms or 0
  NOTICE_END,           // socket
  NOTICE_CLOSE,         // socket, whether to reset
  NOTICE_FILE_CLOSED,   // handle, process
  NOTICE_FILE_RELEASED, // handle
  NOTICE_REMAPPED,      // process, address, size, new address, new size or 0
  NOTICE_MADE_WRITABLE, // process, address, size
  NOTICE_FORKED,        // parent, child
  NOTICE_EXITED,        // process, wait status, whether another process has sent it SIGABRT
  NOTICE_MISSING,       // system call, the value that is not supported; what that value is
  NOTICE_STOPPED_SPIN,  // thread, whose loop counts in its registers
  NOTICE_CALLED,        // as NOTICE_CALL, with a permit
  NOTICE_WROTE,         // as NOTICE_WRITE, with a permit

  // After one of these, the kernel waits for commands.
  NOTICE_BOOTED,  // whether CPUID is masked, four words of CPU features
  NOTICE_IDLE,    // when to run again, or -1
  NOTICE_FLUSH,   //
  NOTICE_LOAD,    // process
  NOTICE_CALL,    // system call, process, thread, the handles of three arguments; six arguments
  NOTICE_READ,    // handle, offset or -1, size, whether to keep the position, file flags
  NOTICE_WRITE,   // handle, offset or -1, file flags, thread; data
  NOTICE_CONNECT, // socket, IP address, port, local port or 0
  NOTICE_RESULT,  // the result of the last command; data
  NOTICE_HALT,    // reason, system call, detail; the file of a failed assertion
} Notice;

// From the simulator to the kernel.
typedef enum {
  // Events, which any message may contain.
  COMMAND_CONFIGURE,    // seed, IP address, epoch in seconds, switches and stalls per million calls, whether to log
  COMMAND_START,        // process, whether to print its output, whether it gets input
  COMMAND_INPUT,        // ; the next bytes of that input
  COMMAND_SIGNAL,       // process, signal
  COMMAND_FINISH,       // thread, result
  COMMAND_CLOSE_MEMORY, // real descriptor
  COMMAND_ACCEPTED,     // listener, socket, IP address, port
  COMMAND_CONNECTED,    // socket
  COMMAND_DATA,         // socket; data
  COMMAND_DATAGRAM,     // socket, IP address, port; data
  COMMAND_SET_FULL,     // socket, whether its send buffer is full
  COMMAND_ENDED,        // socket
  COMMAND_FAILED,       // socket, error
  COMMAND_ISOLATE,      // the only process that may still run, a signal for it
  COMMAND_REVOKE,       // All permits end.

  // These act on the calling process, and are answered with NOTICE_RESULT.
  COMMAND_PEEK,          // address, size
  COMMAND_PEEK_STRING,   // address, maximum size
  COMMAND_POKE,          // address; data
  COMMAND_MAP,           // address, size, protection, flags, real descriptor, offset; or a real path to read
  COMMAND_CREATE_MEMORY, //
  COMMAND_DESCRIPTORS,   // process
  COMMAND_THREADS,       // process
  COMMAND_REGISTERS,     // process
  COMMAND_SOCKETS,       //
  COMMAND_CLEAR,         //
  COMMAND_BREAKPOINTS,   // the program's base address, the number of its first flag; its sites, the first time
  COMMAND_JUMP,          // instruction pointer, stack pointer

  // These come before the COMMAND_RETURN of a call, and have no answer.
  COMMAND_PERMIT,    // Later calls of this kind on this file need no answer. See `files/permits.ts`.
  COMMAND_LIST,      // the number of names; a folder and its names, each of which ends in NUL
  COMMAND_UNLIST,    // All listings end.
  COMMAND_INSTALL,   // handle, file flags, the inode of a named pipe or 0
  COMMAND_DUPLICATE, // descriptor, file flags, process

  // These end the kernel's wait.
  COMMAND_RUN,    // monotonic clock, wall clock since its epoch
  COMMAND_RETURN, // result, the address for the data or 0; data
  COMMAND_WAIT,   // (for COMMAND_FINISH)
  COMMAND_RETRY,  //
} Command;

typedef enum { HALT_BOOT_FAILED, HALT_SPINS, HALT_FAULT, HALT_EXHAUSTED } HaltReason;
