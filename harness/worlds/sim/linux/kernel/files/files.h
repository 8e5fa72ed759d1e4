// Descriptors, and what they refer to. None of them exists in the host's kernel.
#pragma once
#include "../processes/processes.h"
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>

// `calls/limits.ts` reports the same number.
#define MAX_DESCRIPTORS 65536
#define OWN_POSITION (-1L)
#define READABLE (POLLIN | POLLRDNORM)
#define WRITABLE (POLLOUT | POLLWRNORM)
#define ANY_EVENT (~0U)

typedef struct Watch Watch;

// A read or write in progress.
typedef struct {
  const struct iovec *parts;
  size_t part_offset;
  size_t done, left;
  long offset;    // in a file, or OWN_POSITION
  int flags;      // MSG_*
  int file_flags; // O_*, in addition to those of the file
} Transfer;

// Any function may be null.
typedef struct {
  size_t size; // of the structure that begins with the `File`
  mode_t mode;
  const char *name; // in /proc, if it has no mode
  long (*read)(File *file, Transfer *transfer);
  long (*write)(File *file, Transfer *transfer);
  unsigned (*poll)(File *file);
  size_t (*unread)(File *file);
  void (*release)(File *file);
} FileType;

// Lets a kind of call go on without an answer. See `permits.c`.
typedef struct {
  long era;
  int process; // that may lock
} Permit;

// An open file description.
struct File {
  const FileType *type;
  int references;
  int flags;  // O_*
  int handle; // the simulator's number for a file of the file system, or 0
  // The inode that fstat shows if it has no handle. The ends of a pipe share it.
  long number;
  Watch *watches;
  struct f_owner_ex owner; // gets SIGIO
  Permit to_write, to_lock, to_seek;
};

struct Descriptor {
  File *file;
  bool closes_on_exec;
};

// descriptors.c
// The file has one reference, which `install` takes over.
void *create_file(const FileType *type, int flags) __attribute__((returns_nonnull));
void release_file(File *file);
long install(File *file, int flags);
long install_pair(File *first, File *second, int flags, int descriptors[2]);
void install_at(Process *process, int descriptor, File *file, int flags);
long duplicate(int descriptor, int lowest, int flags);
long close_descriptor(int descriptor);
File *find_file(int descriptor);
// Like `find_file`, but keeps the file until the call returns, even if another thread closes it.
File *use_file(int descriptor);
void release_used_files(Thread *thread);
// The handle of a file of the file system. For any other, the negative of its number above its 16 bits of mode.
long describe_file(const File *file);
// The same, or 0 if the descriptor is not open.
long handle_of(int descriptor);
// Returns the lowest descriptor from `lowest` on that is not in use, or -EMFILE.
long free_descriptor(int lowest);
void inherit_descriptors(Process *child);
void close_on_exec(void);
void close_all_descriptors(void);

// transfer.c
long begin_transfer(Transfer *transfer, const struct iovec *parts, size_t count);
// These copy the next `size` bytes from or to the program, and return false at an invalid address.
bool take_bytes(Transfer *transfer, void *to, size_t size);
bool give_bytes(Transfer *transfer, const void *from, size_t size);
bool take_into_buffer(Transfer *transfer, Buffer *buffer, size_t size);
bool take_into_notice(Transfer *transfer, Notice type, Values values, size_t size);
// Gives as much as there is. With MSG_PEEK, it stays in the buffer.
bool give_from_buffer(Transfer *transfer, Buffer *buffer);
// A transfer that has moved any bytes succeeds.
long done_or(const Transfer *transfer, long error);
long broken_pipe(const Transfer *transfer);
long read_file(File *file, Transfer *transfer);
long write_file(File *file, Transfer *transfer);

// poll.c
unsigned poll_file(File *file);
// Wakes all that wait for the file. `events` are those that may have become ready.
void announce(File *file, unsigned events);
// Waits for the next announcement, unless the file or the MSG_* flags forbid that. Returns 0 or the call's error.
long await_file(File *file, int flags, Deadline deadline);

// epoll.c
void notify_watches(File *file, unsigned events);
void remove_watches(File *file);

// async.c
bool can_signal(const File *file);
void signal_owner(const File *file);
long control_owner(File *file, int command, long argument);

// commands.c
// The result of the command that opens a file. It comes with the end of the call, which saves a change of turn.
extern long opened_descriptor;
void obey_file_command(const Record *command);

// listings.c
void obey_listing_command(const Record *command);
bool is_known_absent(const char *path, size_t size);

// permits.c
void obey_permit_command(const Record *command);
// Call it right after an answer, with which the permit may have come.
void accept_permit(Permit *permit);
bool may_defer_write(const File *file, const Transfer *transfer);
long set_record_lock(File *file, const struct flock *wanted);

// stored.c
File *create_stored_file(int flags);
bool is_stored(const File *file);

// console.c
void open_console(Process *process, bool prints, bool has_input);
// The standard input of a client program: a pipe to which the simulator writes, and which it never closes.
File *create_input(void);
void add_input(const void *bytes, size_t size);
// Stream 0 discards the output.
File *create_output(int stream);
// Returns null for another kind of file.
File *reopen_output(File *file);

// pipe.c
File *open_named_pipe(long inode, int flags);
// Returns null for another kind of file.
File *reopen_pipe(File *file, int flags);
// The part of `open` that waits, if the file is a named pipe. Returns 0 or the call's error.
long await_other_end(File *file);
long control_pipe(File *file, int command, unsigned size);

// signalfd.c
void announce_blocked_signal(void);
