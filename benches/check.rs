//! Times `check` offline. Prints the median of five runs.

use std::time::Instant;

use test_support::harness::workspace::{Workspace, manifest, record};

fn write(it: &Workspace, directory: &str, at: usize, version: usize) {
    let fields: Vec<_> = (0..10 + version).map(|field| format!("field{field}:int=0")).collect();
    it.write(
        &format!("{directory}/s{at}.yaml"),
        manifest(&format!("s{at}"), "compatibility: FULL_TRANSITIVE", &record("R", &fields.join(" "))),
    );
}

async fn time(it: &Workspace, against: &str, count: usize) -> f64 {
    let mut all = Vec::new();
    for _ in 0..5 {
        let start = Instant::now();
        it.expect(&format!("check new {against}"), 0, &format!("{count} changed")).await;
        all.push(start.elapsed().as_secs_f64());
    }
    all.sort_by(f64::total_cmp);
    println!("check {against}, {count} changed Schemas: {:.2} s", all[2]);
    all[2]
}

#[tokio::main]
async fn main() {
    let (it, mut seconds) = (Workspace::new(), Vec::new());
    for count in [500, 5000] {
        for at in 0..count {
            write(&it, "old", at, 0);
            write(&it, "new", at, 1);
        }
        seconds.push(time(&it, "--against old", count).await);
    }
    println!("ratio for 10 times the resources: {:.1}; next, the same change in git", seconds[1] / seconds[0]);
    (0..5000).for_each(|at| write(&it, "new", at, 0));
    it.commit();
    (0..5000).for_each(|at| write(&it, "new", at, 1));
    time(&it, "--against-git HEAD", 5000).await;
    println!("next, 200 commits");
    let it = Workspace::new();
    for commit in 0..200 {
        write(&it, "new", commit % 50, commit / 50);
        it.commit();
    }
    (0..50).for_each(|at| write(&it, "new", at, 9));
    time(&it, "--against-git HEAD", 50).await;
}
