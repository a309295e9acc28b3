//! `carecord money`.

mod debits;

use std::path::{Path, PathBuf};

use carecord_health::ids::Id;
use carecord_health::token::{Amount, Currency, NewMoney, NewSettings};
use carecord_sdk::health::{init_token, mint, random_id};
use clap::{Args, Subcommand};
use serde::{Deserialize, Serialize};

use crate::codes::Code;
use crate::commands::acting::{Acting, By, Nothing, minor_units, spelt};
use crate::error::{Failure, Outcome};
use crate::output::{Output, shell_word};
use crate::session::from_sdk;
use crate::state::{read_text, replace_file};

/// A command of the group `money`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Money {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Show your balance.
    Balance(By<In>),
    /// Transfer CARE to another user. After an interruption, the same command does not pay twice.
    Send(By<debits::Keyed<Send>>),
    /// Move CARE into your circle with another organisation. Other members see the amount, but not the circle.
    Move(By<Move>),
    /// Burn your CARE, for example before it is issued to you again on another channel.
    Burn(By<debits::Keyed<Burn>>),
    /// List your account's credits and debits.
    Statement(By<In>),
    /// List your payment channels.
    Channels(By<Nothing>),
    /// Propose the token's supply cap (registrar). A second organisation approves with `money approve`.
    #[command(name = "init", visible_alias = "begin")]
    Begin(By<Begin>),
    /// Propose to issue tokens to a user (registrar). A second organisation approves with `money approve`.
    Issue(By<Issue>),
    /// Approve a supply cap or an issue that another organisation proposed (registrar).
    #[command(name = "approve", visible_alias = "agree")]
    Agree(By<Agree>),
}

#[derive(Debug, Args)]
pub(super) struct In {
    /// Currency: CARE, or CREDIT, which is not transferable.
    #[arg(long, default_value = "CARE", value_parser = spelt::<Currency>)]
    currency: Currency,
}

#[derive(Debug, Args)]
pub(super) struct Send {
    /// Amount, in minor units.
    #[arg(value_parser = minor_units)]
    amount: Amount,
    /// The recipient: a user name or an id.
    #[arg(long)]
    to: String,
}

#[derive(Debug, Args)]
pub(super) struct Move {
    #[command(flatten)]
    money: Burn,
    /// The circle's other organisation.
    #[arg(long, value_name = "ORGANISATION")]
    with: String,
}

#[derive(Debug, Args)]
pub(super) struct Burn {
    /// Amount, in minor units.
    #[arg(value_parser = minor_units)]
    amount: Amount,
}

#[derive(Debug, Args)]
pub(super) struct Begin {
    /// Maximum total supply of each currency, in minor units.
    #[arg(long, default_value = "1000000000", value_parser = minor_units)]
    cap: Amount,
    /// File to write the proposal to, for the second organisation.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(super) struct Issue {
    #[command(flatten)]
    money: Send,
    #[command(flatten)]
    of: In,
    /// File to write the proposal to, for the second organisation.
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
}

#[derive(Debug, Args)]
pub(super) struct Agree {
    /// Proposal file written by `money init` or `money issue`.
    file: PathBuf,
}

/// What two organisations have to say alike.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
enum Proposal {
    Rules(NewSettings),
    Money(NewMoney),
}

// === impl Money ===

impl Money {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::Balance(by) => by.act(output, balance).await,
            Command::Send(by) => by.act(output, debits::send).await,
            Command::Move(by) => by.act(output, debits::move_in).await,
            Command::Burn(by) => by.act(output, debits::burn).await,
            Command::Statement(by) => by.act(output, statement).await,
            Command::Channels(by) => by.act(output, channels).await,
            Command::Begin(by) => by.administer(output, begin).await,
            Command::Issue(by) => by.administer(output, issue).await,
            Command::Agree(by) => by.administer(output, agree).await,
        }
    }
}

/// The amount is of the channel and its circles together.
async fn balance(me: &Acting, In { currency }: In) -> Outcome<()> {
    let (mut amount, mut circles) = (0_u128, Vec::new());
    for there in me.everywhere().await? {
        let has = there.ask(async |person| person.balance(currency).await).await?.0;
        let is_further = there.channel != me.channel;
        let waits =
            if is_further && currency == Currency::Care { there.on_its_way().await? } else { None };
        let has = has.saturating_add(waits.map_or(0, |it| it.0));
        if let Some(waits) = waits {
            me.note(&format!(
                "{waits} are on their way into {}: `carecord money move {waits}` brings them in",
                there.channel
            ));
        }
        amount = amount.saturating_add(has);
        circles.extend(is_further.then_some(has));
    }
    let mut balance = serde_json::json!({"currency": currency, "amount": Amount(amount)});
    if let Some(sum) = circles.into_iter().reduce(u128::saturating_add) {
        balance["inCircles"] = serde_json::json!(Amount(sum));
    }
    me.show("balance", &balance);
    Ok(())
}

async fn statement(me: &Acting, of: In) -> Outcome<()> {
    let mut entries = me.joined(async |person| person.statement_of(of.currency).await).await?;
    entries.sort_by_key(|entry| entry.at);
    let columns = [
        ("WHEN", "/at"),
        ("WHY", "/movement"),
        ("FROM", "/from"),
        ("TO", "/to"),
        ("AMOUNT", "/amount"),
    ];
    me.list("movements", &entries, columns, "no CARE has entered or left your account");
    Ok(())
}

async fn channels(me: &Acting, _: Nothing) -> Outcome<()> {
    let channels = me.ask(async |person| person.my_channels().await).await?;
    let columns = [
        ("STATE", "/status"),
        ("PAYER", "/payer"),
        ("PAYEE", "/payee"),
        ("DEPOSIT", "/depositPayer"),
        ("A MINUTE", "/rate"),
        ("PAID", "/paidPayee"),
        ("CHANNEL", "/id"),
    ];
    me.list(
        "channels",
        &channels,
        columns,
        "you have no payment channels. Confirming a paid visit opens one",
    );
    Ok(())
}

async fn begin(me: &Acting, step: Begin) -> Outcome<()> {
    let (id, network, cap) = (fresh()?, fresh()?, step.cap);
    let rules = NewSettings { id, network, care_cap: cap, credit_cap: cap };
    propose(me, &Proposal::Rules(rules), &step.out).await
}

async fn issue(me: &Acting, step: Issue) -> Outcome<()> {
    let Send { amount, to } = step.money;
    let money = NewMoney { id: fresh()?, to: me.id_of(&to)?, currency: step.of.currency, amount };
    propose(me, &Proposal::Money(money), &step.out).await
}

async fn propose(me: &Acting, proposal: &Proposal, file: &Path) -> Outcome<()> {
    let text = serde_json::to_string_pretty(proposal).expect("our own types are always JSON");
    say(me, proposal).await?;
    replace_file(file, text.as_bytes())?;
    me.note(&format!("for the second organisation: `carecord money approve {}`", shell_word(file)));
    Ok(())
}

async fn agree(me: &Acting, step: Agree) -> Outcome<()> {
    let proposal = serde_json::from_str(&read_text(&step.file)?)
        .map_err(|error| Failure::new(Code::Argument, error).at(step.file.display()))?;
    say(me, &proposal).await
}

async fn say(me: &Acting, proposal: &Proposal) -> Outcome<()> {
    me.note(&match proposal {
        Proposal::Rules(rules) => format!(
            "at most {} CARE and {} CREDIT are ever issued",
            rules.care_cap, rules.credit_cap
        ),
        Proposal::Money(it) => {
            let to = me.session.names().of(&it.to);
            format!("{} {} for {to}, in minor units", it.amount, it.currency.as_str())
        }
    });
    let motion = match proposal {
        Proposal::Rules(rules) => {
            me.administer(async |admin| init_token(admin, rules).await).await?
        }
        Proposal::Money(money) => me.administer(async |admin| mint(admin, money).await).await?,
    };
    me.show("motion", &motion);
    Ok(())
}

fn fresh() -> Outcome<Id> {
    random_id().map_err(|error| from_sdk(&error))
}
